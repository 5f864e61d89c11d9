namespace Keelson.Cel.Evaluation;

/// <summary>The values of variables, by their declared names.</summary>
internal sealed class CelBindings
{
    private readonly Dictionary<string, CelValue> _values = new(StringComparer.Ordinal);
    private Dictionary<string, Func<CelValue>>? _lazy;

    public CelBindings Set(string name, CelValue value)
    {
        _values[name] = value;
        return this;
    }

    /// <summary>For a value that is computed lazily, at most once.</summary>
    public CelBindings Set(string name, Func<CelValue> make)
    {
        _values.Remove(name);
        (_lazy ??= new Dictionary<string, Func<CelValue>>(StringComparer.Ordinal))[name] = make;
        return this;
    }

    public CelValue Find(string name) =>
        _values.TryGetValue(name, out CelValue? value) ? value
        : _lazy?.GetValueOrDefault(name) is { } make ? _values[name] = make()
        : new CelError($"no such attribute(s): {name}");
}
