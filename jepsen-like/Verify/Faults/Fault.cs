namespace Keelson.Chaos.Faults;

/// <summary>A fault and its timing.</summary>
/// <param name="Members">The indexes of the affected members.</param>
/// <param name="Wait">The delay before it starts.</param>
/// <param name="Length">How long it lasts.</param>
internal sealed record Fault(FaultKind Kind, IReadOnlyList<int> Members, TimeSpan Wait, TimeSpan Length)
{
    public string Describe(Func<int, string> nameOf) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Kind} {string.Join(", ", Members.Select(nameOf))} for {Length.TotalSeconds:0.0} s");

    public override string ToString() => Describe(static member => $"m{member + 1}");
}
