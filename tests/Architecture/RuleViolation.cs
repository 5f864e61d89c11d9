namespace Keelson.Architecture;

/// <summary>A violation of a rule. <see cref="Size"/> is the measured value of a size rule, otherwise 1.</summary>
internal sealed record RuleViolation(string Rule, string Path, int Line, string Subject)
{
    public required string Advice { get; init; }

    public int Size { get; init; } = 1;

    public override string ToString() => $"{Path}:{Line}: {Rule}: {Subject}: {Advice}";
}
