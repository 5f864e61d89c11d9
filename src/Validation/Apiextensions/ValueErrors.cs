namespace Keelson.Validation.Apiextensions;

/// <summary>
/// The errors of a value against a schema. They are formatted last, because most are dropped: those of an alternative
/// that another one replaces, and those of values that an update leaves as they were.
/// </summary>
/// <param name="root">The path of the checked value in its object; null for the whole object.</param>
/// <param name="features">Decides which rules apply.</param>
internal sealed class ValueErrors(FieldPath? root, FeatureSet features)
{
    /// <summary>More do not fit into a response.</summary>
    private const int CountMax = 4096;

    private readonly List<(FieldPath? Path, Action<FieldFaults, FieldPath, string> Add)> _all = [];

    public FeatureSet Features => features;

    public int Count => _all.Count;

    /// <summary>
    /// Values that were checked; of several alternatives that fail, the one that got furthest is shown.
    /// </summary>
    public int Visited { get; set; }

    /// <summary>An empty collection of errors for the same value.</summary>
    public ValueErrors Fork() => new(root, features);

    /// <param name="path">From the checked value; null for that itself.</param>
    /// <param name="add">Gets the path in the object, and the text of <paramref name="path"/>.</param>
    public void Add(FieldPath? path, Action<FieldFaults, FieldPath, string> add)
    {
        if (_all.Count < CountMax)
        {
            _all.Add((path, add));
        }
    }

    /// <summary>The usual error: <c>spec.size in body should be less than 10</c>.</summary>
    public void Should(FieldPath? path, FieldValue value, string requirement) =>
        Add(path, (errors, field, name) => errors.Invalid(field, value, $"{name} in body should {requirement}"));

    public void WrongType(FieldPath? path, string found, string wanted) => Add(path, (errors, field, name) =>
        errors.WrongType(field, found, $"{name} in body must be of type {wanted}: {GoStrings.Quote(found)}"));

    /// <summary>Errors of allOf, anyOf, oneOf and not have their path in the text only.</summary>
    public void Must(FieldPath? path, string requirement) =>
        Add(null, (errors, field, _) => errors.Invalid(field, "", $"{GoStrings.Quote($"{path}")} must {requirement}"));

    public void Merge(ValueErrors other)
    {
        _all.AddRange(other._all.Take(CountMax - _all.Count));
        Visited += other.Visited;
    }

    public void DropAfter(int count) => _all.RemoveRange(count, _all.Count - count);

    /// <summary>Each error once.</summary>
    public void CopyTo(FieldFaults errors)
    {
        var formatted = new FieldFaults { Features = features };
        foreach ((FieldPath? path, Action<FieldFaults, FieldPath, string> add) in _all.TakeWhile(
            _ => !formatted.IsFull))
        {
            string name = $"{path}";
            // Upstream has a dot even before an index.
            string whole = root is null ? name : $"{root}.{name}";
            add(formatted, path is null ? root ?? ValueWalker.Root : FieldPath.Of(whole), name);
        }

        foreach (FieldFault error in formatted.All.Distinct())
        {
            errors.Add(error);
        }
    }
}
