namespace Keelson.Objects.Patches;

/// <summary>
/// JSON Merge Patch (RFC 7386): members are replaced, null removes them, and lists are replaced as a whole. As in
/// Kubernetes, null members of a list's elements are dropped too (evanphx/json-patch, merge.go: pruneNulls).
/// </summary>
internal static class MergePatch
{
    /// <param name="current">May be modified; the result reuses its nodes.</param>
    public static DocumentNode Apply(DocumentNode? current, DocumentNode patch)
    {
        if (patch is DocumentList list && current is not DocumentObject)
        {
            return new DocumentList(list.Elements.ConvertAll(static element => Apply(null, element)));
        }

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
