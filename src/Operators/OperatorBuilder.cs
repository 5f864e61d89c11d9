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
        return this;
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
        var controller = new ControllerModel<T>();
        _model.Controllers.Add(provider => new ReconcileLoop<T>(provider, controller));
        return new ControllerBuilder<T>(this, controller).Watches(static (own, _) => [ObjectKey.Of(own)], filter);
    }
}
