namespace Keelson.Compare.Generators;

/// <summary>Chooses the kind of each seed's case.</summary>
internal sealed class SeededCases
{
    public const string Custom = "custom";

    private const int CustomWeight = 12;

    private readonly DescribedKinds _described = new();

    /// <summary>Kinds with many rules occur several times. Null stands for a random custom kind.</summary>
    private readonly List<ComparedKind?> _kinds;

    /// <param name="resources">Plurals, or <see cref="Custom"/>; none for all.</param>
    public SeededCases(params IReadOnlyList<string> resources)
    {
        _kinds =
        [
            .. _described.All.SelectMany(static kind => Enumerable.Repeat(kind, 1 + (kind.Examples.Count / 15))),
            .. new ComparedKind?[CustomWeight],
        ];
        if (resources.Except(_kinds.Select(static kind => kind?.Plural ?? Custom)).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"expected a resource such as pods, or {Custom}; found {unknown}");
        }

        _kinds.RemoveAll(kind => resources.Count > 0 && !resources.Contains(kind?.Plural ?? Custom));
    }

    public RandomSteps Make(int seed)
    {
        // Random's first numbers are alike for consecutive seeds.
        var random = new Random(
            BitConverter.ToInt32(System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(seed))));
        ValueShape metadata = _described.ShapeOf(Objects.CoreV1.Pod.Definition).Fields["metadata"];
        return new RandomSteps(
            random, random.Pick(_kinds) ?? new RandomDefinitions(random, metadata).Make(), _described);
    }
}
