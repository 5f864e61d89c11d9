using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Keeps a local APIService for each served version of a custom group, as tools expect (kubernetes,
/// pkg/controlplane/controller/crdregistration).
/// </summary>
/// <param name="registered">All APIServices.</param>
internal sealed class DefinitionApiServices(
    DefinitionCatalog catalog, ObjectCache<APIService> registered, DefinitionServices services, ObjectWriter writer)
{
    private const string Managed = "true";

    /// <summary>False if a write failed.</summary>
    public async Task<bool> WriteAllAsync(CancellationToken stop)
    {
        // Read the cache first, so that a service that another server adds meanwhile is not taken for a leftover.
        IReadOnlyList<APIService> all = registered.In("");
        await catalog.CatchUpAsync(stop);
        HashSet<(string Group, string Version)> wanted =
        [
            .. catalog.All.Where(static definition => !definition.IsInstalling)
                .SelectMany(static definition => definition.Kinds)
                .Select(static kind => (kind.Description.Group, kind.Description.Version)),
        ];
        List<StatusError?> errors = [];
        foreach (APIService service in all)
        {
            if (!wanted.Remove((service.Spec.Group, service.Spec.Version))
                && service.Metadata.Labels?.GetValueOrDefault(SystemObjects.ManagedLabel) == Managed)
            {
                var options = new DeleteOptions { Preconditions = new() { Uid = service.Metadata.Uid } };
                errors.Add((await writer.DeleteAsync(options, Write(service.Metadata.Name, stop))).Error);
            }
        }

        foreach ((string group, string version) in wanted.Order())
        {
            APIService service = SystemObjects.LocalService(group, version, Managed);
            errors.Add((await writer.CreateAsync(service, Write("", stop))).Error);
        }

        return errors.TrueForAll(static error => error is null or { Reason: "AlreadyExists" or "NotFound" });
    }

    private WriteRequest Write(string name, CancellationToken stop) =>
        services.Write(APIService.Definition, name, stop);
}
