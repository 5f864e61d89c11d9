using Keelson.Objects.MetaV1;

namespace Keelson.Objects.Columns;

internal static class ControllerRevisionColumns
{
    public static string Controller(List<OwnerReference>? owners)
    {
        if (owners?.Find(static owner => owner.Controller == true) is not { } owner)
        {
            return CellText.None;
        }

        string group = GroupVersion.Parse(owner.ApiVersion).Group is { Length: > 0 } name ? $".{name}" : "";
        return CellText.Path($"{owner.Kind}{group}".ToLowerInvariant(), owner.Name);
    }
}
