namespace Keelson.Objects.Patches;

/// <summary>
/// JSON Merge Patch (RFC 7386): members are replaced, null removes them, and lists are replaced as a whole.
/// </summary>
internal static class MergePatch
{
    /// <param name="current">May be modified; the result reuses its nodes.</param>
    public static DocumentNode Apply(DocumentNode? current, DocumentNode patch)
    {
        if (patch is not DocumentObject changes)
        {
            return patch;
        }

        DocumentObject result = current as DocumentObject ?? new DocumentObject();
        foreach ((string name, DocumentNode value) in changes.Members)
        {
            if (value.IsNull)
            {
                result.Members.Remove(name);
            }
            else
            {
                result.Members[name] = Apply(result.Find(name), value);
            }
        }

        return result;
    }
}
