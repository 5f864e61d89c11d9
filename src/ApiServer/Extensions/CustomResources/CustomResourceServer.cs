using Keelson.ApiServer.Registry;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>All that serves the kinds which users define.</summary>
internal sealed class CustomResourceServer
{
    private readonly DefinitionCatalog _catalog;
    private readonly DefinitionServices _services;

    public CustomResourceServer(DefinitionServices services)
    {
        _services = services;
        _catalog = new DefinitionCatalog(services);
        Plugin = new DefinitionLifecycle(_catalog, services.Storage);
    }

    public DefinitionCatalog Catalog => _catalog;

    public DefinitionLifecycle Plugin { get; }

    /// <summary>Each kind of work has a loop of its own, so that a long cleanup delays no new definition.</summary>
    public Task RunAsync(ObjectWriter writer, ObjectCache<APIService> apiServices, CancellationToken stop)
    {
        Task RunOneAsync(string name, Func<CancellationToken, Task<bool>> work, bool followsServices = false)
        {
            WakeLoop loop = _services.CreateLoop(name);
            _catalog.Changed += loop.Wake;
            if (followsServices)
            {
                apiServices.Changed += loop.Wake;
            }

            return loop.RunAsync(work, stop);
        }

        return Task.WhenAll(
            RunOneAsync(
                "crd_naming_condition_controller",
                new DefinitionStatusWriter(_catalog, _services, writer).WriteAllAsync),
            RunOneAsync("crd_finalizer", new DefinitionCleaner(_catalog, _services, writer.Recorder).CleanAllAsync),
            RunOneAsync(
                "crd_autoregistration_controller",
                new DefinitionApiServices(_catalog, apiServices, _services, writer).WriteAllAsync,
                followsServices: true),
            _catalog.RunAsync(stop));
    }
}
