namespace Keelson.Store.Collections.Json;

/// <summary>A write would either lose an unknown member of a list's element, or give it to another element.</summary>
/// <param name="element">The place of the stored element in its list.</param>
/// <param name="member">The name of the member.</param>
internal sealed class UnplacedMemberException(int element, string member) : ArgumentException
{
    private string _path = $"[{element}]";

    public override string Message =>
        $"expected to recognize the stored element ${_path}, because it has the member \"{member}\" that this "
        + "program does not know; found that the value does not show whether that element was changed or removed. "
        + "Give the elements a unique Id or [Key], or remove and add elements in separate writes. If the member is "
        + "obsolete, remove it with a version of the collection";

    /// <summary>Adds the step from a value to its part that contains the element.</summary>
    public void Prepend(string step) => _path = step + _path;
}
