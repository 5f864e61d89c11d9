using Keelson.Client.Caches;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Operators.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Keelson.Operators;

/// <summary>Describes an operator: controllers that share caches and one election.</summary>
public sealed class OperatorBuilder
{
    private readonly OperatorModel _model;

    internal OperatorBuilder(IServiceCollection services, OperatorModel model) =>
        (Services, _model) = (services, model);

    /// <summary>The services of the host.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Creates or updates a definition when the host starts.</summary>
    public OperatorBuilder Install(CustomResourceDefinition definition)
    {
        ArgumentNullException.ThrowIfNull(definition);
        _model.Definitions.Add(definition);
        return this;
    }

    /// <summary>
    /// Caches a kind, and adds its <see cref="ILister{T}"/> to the services. Controllers do that for their own kinds.
    /// </summary>
    /// <param name="labelSelector">Hides all other objects of the kind from the whole operator.</param>
    public OperatorBuilder Cache<T>(string? labelSelector = null)
        where T : KubernetesObject, IDescribedKind
    {
        if (labelSelector is not null)
        {
            _model.Selectors[typeof(T)] = labelSelector;
        }

        _model.Caches.Add(static caches => caches.For<T>());
        Services.TryAddSingleton(static provider => provider.GetRequiredService<OperatorCaches>().For<T>().Lister);
        return Allow<T>("get", "list", "watch");
    }

    /// <summary>Adds rights to the operator's manifests, beyond those that follow from the other calls.</summary>
    /// <param name="verbs">RBAC's verbs: "get", "delete".</param>
    /// <exception cref="ArgumentException">There is no verb, or one is not a word in lower case.</exception>
    public OperatorBuilder Allow<T>(params string[] verbs)
        where T : KubernetesObject, IDescribedKind => Add(T.Definition, verbs, subresource: null);

    /// <summary>Like <see cref="Allow"/>, for a subresource such as "scale" or "eviction".</summary>
    /// <inheritdoc cref="Allow" path="/exception"/>
    public OperatorBuilder AllowSubresource<T>(string subresource, params string[] verbs)
        where T : KubernetesObject, IDescribedKind
    {
        ArgumentException.ThrowIfNullOrEmpty(subresource);
        return Add(T.Definition, verbs, subresource);
    }

    /// <summary>Caches a kind with an index, for <see cref="ILister{T}.ByIndex"/>.</summary>
    /// <inheritdoc cref="SharedInformer{T}.AddIndex" path="/param"/>
    public OperatorBuilder Index<T>(string name, Func<T, IEnumerable<string>> valuesOf)
        where T : KubernetesObject, IDescribedKind
    {
        _model.Caches.Add(caches => caches.For<T>().AddIndex(name, valuesOf));
        return Cache<T>();
    }

    /// <summary>Begins a controller that reconciles the objects of a kind when they change.</summary>
    /// <param name="filter">
    /// Gets the states before and after an update; false ignores it. Creations and deletions always count.
    /// </param>
    public ControllerBuilder<T> For<T>(Func<T, T, bool>? filter = null)
        where T : KubernetesObject, IDescribedKind
    {
        if (T.Definition.Subresources.Contains("status"))
        {
            AllowSubresource<T>("status", "patch", "update");
        }

        var controller = new ControllerModel<T>();
        _model.Controllers.Add(provider => new ReconcileLoop<T>(provider, controller));
        return new ControllerBuilder<T>(this, controller).Watches(static (own, _) => [ObjectKey.Of(own)], filter);
    }

    private OperatorBuilder Add(KindDescription kind, string[] verbs, string? subresource)
    {
        ArgumentNullException.ThrowIfNull(verbs);
        // A server accepts any text as a verb, so "get, list" would only fail in the pod.
        if (verbs.Length == 0 || !verbs.All(IsVerb))
        {
            throw new ArgumentException(
                $"expected verbs such as \"get\", \"list\", found \"{string.Join("\", \"", verbs)}\"", nameof(verbs));
        }

        _model.Rights.Add(new OperatorRight(kind, [.. verbs], subresource));
        return this;

        static bool IsVerb(string verb) => verb is { Length: > 0 }
            && verb.All(static letter => char.IsAsciiLetterLower(letter) || letter is '*' or '-' or ':');
    }
}
