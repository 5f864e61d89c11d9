using Keelson.Objects.ApiregistrationV1;

namespace Keelson.Objects.Columns;

internal static class APIServiceColumns
{
    public static string Service(ServiceReference? service) =>
        service is null ? "Local" : CellText.Path(service.Namespace, service.Name);

    public static string Available(List<APIServiceCondition>? conditions) =>
        conditions?.Find(static condition => condition.Type == "Available") is not { } condition ? "Unknown"
        : condition.Status == "True" || condition.Reason.Length == 0 ? condition.Status
        : $"{condition.Status} ({condition.Reason})";
}
