namespace Keelson.Objects.Patches;

/// <summary>
/// Errors of strategic merge patches (apimachinery, pkg/util/mergepatch/errors.go). Those without a reason are internal
/// errors upstream, and clients know them as such.
/// </summary>
internal static class StrategicErrors
{
    public static PatchException BadRetainKeys => new(PatchError.Malformed, "invalid patch format of retainKeys");

    public static PatchException BadPrimitiveList =>
        new(PatchError.Malformed, "invalid patch format of primitive list");

    public static PatchException BadElementOrder =>
        new(PatchError.Malformed, "invalid patch format of setElementOrder list");

    public static PatchException ListOfLists => new(PatchError.Inapplicable, "lists of lists are not supported");

    public static PatchException NoMergeKey(DocumentObject element, string key) =>
        Unnamed($"map: {GoText.Of(element)} does not contain declared merge key: {key}");

    public static PatchException Type(string expected, DocumentNode found) =>
        Unnamed($"expected a {expected}, but received a {GoText.TypeOf(found)}");

    public static PatchException Directive(DocumentNode directive, DocumentObject patch) =>
        Unnamed($"unknown patch type: {GoText.Of(directive)} in map: {GoText.Of(patch)}");

    public static PatchException Unnamed(string message) => new(PatchError.Unnamed, message);
}
