namespace Keelson.Chaos.Faults;

/// <summary>A fault, and when it is over.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Members">To whom, by index.</param>
/// <param name="Wait">How long nothing happens before it.</param>
/// <param name="Length">How long it lasts.</param>
internal sealed record Fault(FaultKind Kind, IReadOnlyList<int> Members, TimeSpan Wait, TimeSpan Length)
{
    public string Describe(Func<int, string> nameOf) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Kind} {string.Join(", ", Members.Select(nameOf))} for {Length.TotalSeconds:0.0} s");

    public override string ToString() => Describe(static member => $"m{member + 1}");
}
