using Keelson.Objects.NetworkingV1;

namespace Keelson.Objects.Columns;

internal static class IPAddressColumns
{
    public static string Parent(ParentReference? parent)
    {
        if (parent is null)
        {
            return CellText.None;
        }

        string resource = parent.Group.Length > 0 ? $"{parent.Resource}.{parent.Group}" : parent.Resource;
        string ns = parent.Namespace.Length > 0 ? $"/{parent.Namespace}" : "";
        return $"{resource.ToLowerInvariant()}{ns}/{parent.Name}";
    }
}
