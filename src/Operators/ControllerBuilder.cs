using System.Diagnostics.CodeAnalysis;
using Keelson.Client.Caches;
using Keelson.Operators.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Keelson.Operators;

/// <summary>
/// Describes a controller, as controller-runtime's builder does (pkg/builder). <see cref="ReconcileWith"/> ends it.
/// </summary>
/// <typeparam name="T">The kind that it reconciles.</typeparam>
public sealed class ControllerBuilder<T>
    where T : KubernetesObject, IDescribedKind
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    private readonly OperatorBuilder _operator;
    private readonly ControllerModel<T> _model;

    internal ControllerBuilder(OperatorBuilder owner, ControllerModel<T> model) => (_operator, _model) = (owner, model);

    /// <summary>Also reconciles an object when one changes whose owner references name it as the controller.</summary>
    /// <inheritdoc cref="OperatorBuilder.For" path="/param"/>
    public ControllerBuilder<T> Owns<TOwned>(Func<TOwned, TOwned, bool>? filter = null)
        where TOwned : KubernetesObject, IDescribedKind
    {
        _operator.Allow<TOwned>("create", "delete", "patch", "update");
        // OwnerReferencesPermissionEnforcement asks for this right when a dependent blocks its owner's deletion.
        _operator.AllowSubresource<T>("finalizers", "update");
        return Watches(static (owned, _) => ControllerOf(owned), filter);
    }

    /// <summary>Also reconciles the objects that a change of another kind concerns.</summary>
    /// <param name="map">
    /// Gets the changed object, which it must not modify, and the cache of the reconciled kind. For an update it is
    /// called with both states.
    /// </param>
    /// <param name="filter">As in <see cref="OperatorBuilder.For"/>.</param>
    public ControllerBuilder<T> Watches<TOther>(
        Func<TOther, ILister<T>, IEnumerable<ObjectKey>> map, Func<TOther, TOther, bool>? filter = null)
        where TOther : KubernetesObject, IDescribedKind
    {
        ArgumentNullException.ThrowIfNull(map);
        _operator.Cache<TOther>();
        _model.Sources.Add((caches, queue) =>
        {
            ILister<T> own = caches.For<T>().Lister;
            caches.For<TOther>().AddHandler(new EnqueueHandler<TOther>(queue, changed => map(changed, own), filter));
        });
        return this;
    }

    /// <summary>Adds a finalizer to each object before it is reconciled, and removes it after the cleanup.</summary>
    /// <param name="name">With a domain: "example.com/bucket". Several run in the order of these calls.</param>
    /// <exception cref="ArgumentException">The name is invalid, or in use.</exception>
    public ControllerBuilder<T> FinalizeWith<[DynamicallyAccessedMembers(Constructors)] TFinalizer>(string name)
        where TFinalizer : class, IFinalizer<T>
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!name.Contains('/', StringComparison.Ordinal) || Names.FaultsOfQualifiedName(name).Count > 0
            || !_model.Finalizers.TryAdd(name, static scope => scope.GetRequiredService<TFinalizer>()))
        {
            throw new ArgumentException($"expected a new name like example.com/bucket, found \"{name}\"", nameof(name));
        }

        _operator.Allow<T>("patch");
        _operator.Services.TryAddScoped<TFinalizer>();
        return this;
    }

    /// <summary>Names the reconciler, which becomes a scoped service unless it is registered otherwise.</summary>
    /// <param name="workers">How many objects may be reconciled at once.</param>
    /// <returns>The operator, for further controllers.</returns>
    public OperatorBuilder ReconcileWith<[DynamicallyAccessedMembers(Constructors)] TReconciler>(int workers = 1)
        where TReconciler : class, IReconciler<T>
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(workers);
        _model.Reconciler = _model.Reconciler is null
            ? static scope => scope.GetRequiredService<TReconciler>()
            : throw new InvalidOperationException($"begin another controller with For<{typeof(T).Name}>()");
        _model.Name = typeof(TReconciler).Name;
        _model.Workers = workers;
        _operator.Services.TryAddScoped<TReconciler>();
        return _operator;
    }

    /// <summary>In any version of its group.</summary>
    private static IEnumerable<ObjectKey> ControllerOf(KubernetesObject owned) =>
        from owner in owned.Metadata.OwnerReferences ?? []
        where owner.Controller == true && owner.Kind == T.Definition.Name
            && GroupVersion.Parse(owner.ApiVersion).Group == T.Definition.Group
        select new ObjectKey(T.Definition.IsNamespaced ? owned.Metadata.Namespace : "", owner.Name);
}
