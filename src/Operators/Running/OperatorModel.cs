using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Operators.Running;

/// <summary>What the builder was told about an operator.</summary>
internal sealed class OperatorModel(string name)
{
    public string Name => name;

    public List<CustomResourceDefinition> Definitions { get; } = [];

    /// <summary>Label selectors, by the class of their kind.</summary>
    public Dictionary<Type, string> Selectors { get; } = [];

    public List<OperatorRight> Rights { get; } = [];

    public List<Action<OperatorCaches>> Caches { get; } = [];

    public List<Func<IServiceProvider, IReconcileLoop>> Controllers { get; } = [];
}
