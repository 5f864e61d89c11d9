using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Hub;
using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Definitions;

/// <summary>All that serves the kinds which users define.</summary>
internal sealed class CustomResources
{
    private readonly DefinitionCatalog _catalog;
    private readonly DefinitionServices _services;
    private readonly ObjectCache<APIService> _registered;

    /// <param name="services">Its dependencies.</param>
    /// <param name="registered">All APIServices.</param>
    public CustomResources(DefinitionServices services, ObjectCache<APIService> registered)
    {
        (_services, _registered) = (services, registered);
        _catalog = new DefinitionCatalog(services);
        Plugin = new DefinitionLifecycle(_catalog, services.Storage);
    }

    public DefinitionCatalog Catalog => _catalog;

    public IAdmissionPlugin Plugin { get; }

    /// <summary>Each kind of work has a loop of its own, so that a long cleanup delays no new definition.</summary>
    public Task RunAsync(CancellationToken stop)
    {
        Task RunOneAsync(Func<CancellationToken, Task<bool>> work, bool followsServices = false)
        {
            var loop = new WakeLoop(_services.Time, _services.Logger);
            _catalog.Changed += loop.Wake;
            if (followsServices)
            {
                _registered.Changed += loop.Wake;
            }

            return loop.RunAsync(work, stop);
        }

        return Task.WhenAll(
            RunOneAsync(new DefinitionStatusWriter(_catalog, _services).WriteAllAsync),
            RunOneAsync(new DefinitionCleaner(_catalog, _services).CleanAllAsync),
            RunOneAsync(
                new DefinitionApiServices(_catalog, _registered, _services).WriteAllAsync, followsServices: true),
            _catalog.RunAsync(stop));
    }
}
