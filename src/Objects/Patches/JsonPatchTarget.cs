namespace Keelson.Objects.Patches;

/// <summary>
/// A member of an object or an element of a list. Operations return an error in Kubernetes' words, or null on success.
/// </summary>
/// <param name="Container">An object or a list.</param>
/// <param name="Key">Unescaped.</param>
internal readonly record struct JsonPatchTarget(DocumentNode Container, string Key)
{
    /// <param name="value">Null if the object has no such member.</param>
    public string? Get(out DocumentNode? value)
    {
        value = null;
        if (Container is not DocumentList list)
        {
            value = ((DocumentObject)Container).Find(Key);
            return null;
        }

        string? error = Locate(list.Elements.Count, out int index);
        value = error is null ? list.Elements[index] : null;
        return error;
    }

    /// <summary>In a list the value is inserted before the index; "-" is the end.</summary>
    public string? Add(DocumentNode value)
    {
        if (Container is not DocumentList list)
        {
            ((DocumentObject)Container).Members[Key] = value;
            return null;
        }

        int index = list.Elements.Count;
        string? error = Key == "-" ? null : Locate(list.Elements.Count + 1, out index);
        if (error is null)
        {
            list.Elements.Insert(index, value);
        }

        return error;
    }

    public string? Replace(DocumentNode value)
    {
        if (Container is not DocumentList list)
        {
            ((DocumentObject)Container).Members[Key] = value;
            return null;
        }

        string? error = Locate(list.Elements.Count, out int index);
        if (error is null)
        {
            list.Elements[index] = value;
        }

        return error;
    }

    public string? Remove()
    {
        if (Container is not DocumentList list)
        {
            return ((DocumentObject)Container).Members.Remove(Key)
                ? null
                : $"Unable to remove nonexistent key: {Key}: missing value";
        }

        string? error = Locate(list.Elements.Count, out int index);
        if (error is null)
        {
            list.Elements.RemoveAt(index);
        }

        return error;
    }

    private string? Locate(int count, out int index)
    {
        if (!int.TryParse(Key, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out index))
        {
            return $"value was not a proper array index: '{Key}'";
        }

        int given = index;
        index = given < 0 ? given + count : given;
        return index >= 0 && index < count
            ? null
            : string.Create(
                CultureInfo.InvariantCulture, $"Unable to access invalid index: {given}: invalid index referenced");
    }
}
