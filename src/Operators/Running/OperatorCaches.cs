using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Keelson.Operators.Running;

/// <summary>One informer for each kind, limited to the operator's namespace and selectors.</summary>
internal sealed class OperatorCaches(IServiceProvider services, OperatorModel model)
{
    private readonly string _namespace = services.GetRequiredService<IOptions<OperatorOptions>>().Value.Namespace ?? "";
    private readonly ConcurrentDictionary<KindDescription, Func<bool>> _hasSynced = new();
    private readonly ConcurrentDictionary<KindDescription, Func<Exception?>> _failureOf = new();

    /// <summary>The hosted service starts and ends the informers.</summary>
    public SharedInformers Informers { get; } = new(
        services.GetRequiredService<ApiClient>(),
        services.GetRequiredService<TimeProvider>(),
        new DetailLogger(services.GetRequiredService<ILogger<SharedInformers>>()));

    public IEnumerable<KindDescription> Unsynced => from kind in _hasSynced where !kind.Value() select kind.Key;

    /// <summary>The kinds whose caches do not follow the server at present.</summary>
    public IEnumerable<(KindDescription Kind, Exception Failure)> Failures =>
        from kind in _failureOf
        let failure = kind.Value()
        where failure is not null
        select (kind.Key, failure);

    public SharedInformer<T> For<T>()
        where T : KubernetesObject, IDescribedKind
    {
        SharedInformer<T> informer = Informers.For<T>(
            T.Definition.IsNamespaced ? _namespace : "",
            new ListOptions { LabelSelector = model.Selectors.GetValueOrDefault(typeof(T), "") });
        _hasSynced.TryAdd(T.Definition, () => informer.HasSynced);
        _failureOf.TryAdd(T.Definition, () => informer.Failure);
        return informer;
    }
}
