using System.Security.Cryptography;

namespace Keelson.Chaos.Histories;

/// <summary>What operators do to one cluster, beginning with its founding.</summary>
internal sealed class History(IReadOnlyList<Step> steps)
{
    public const int MembersMax = 5;

    private const int StepsMin = 4;
    private const int StepsMax = 8;

    private static readonly int[] Sizes = [1, 1, 2, 3, 3, 3, 3, 5];

    public IReadOnlyList<Step> Steps => steps;

    /// <summary>The size is only estimated, to draw few steps that the run has to skip.</summary>
    public static History Draw(int seed)
    {
        // The generators of neighbouring seeds begin alike.
        var random = new Random(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));
        (int size, int old) = (Sizes[random.Next(Sizes.Length)], 0);
        List<Step> drawn = [new(StepKind.Found, size, DrawVariants(StepKind.Found, random))];
        int count = random.Next(StepsMin, StepsMax + 1);
        // Each history meets a second cluster.
        int meeting = random.Next(count);
        for (int number = 0; number < count; number++)
        {
            bool hasLearner = drawn.Exists(static each => each.Has(Variants.Learner));
            StepKind[] kinds = [.. Enum.GetValues<StepKind>()
                .SelectMany(each => Enumerable.Repeat(each, WeightOf(each, size, old, hasLearner)))];
            StepKind kind = number == meeting ? StepKind.Exchange : kinds[random.Next(kinds.Length)];
            var step = new Step(kind, 1 + random.Next(size), DrawVariants(kind, random));
            drawn.Add(step);
            (size, old) = kind switch
            {
                StepKind.Grow => (size + 1, old),
                StepKind.Exchange when size == 1 => (2, old),
                StepKind.Refound => ((size / 2) + 2, old + ((size - 1) / 2)),
                StepKind.Return => (size + 1, old - 1),
                StepKind.Shrink => (size - 1, old + 1),
                StepKind.Empty when step.Has(Variants.Majority) => (1, old),
                _ when kind == StepKind.Force || step.Has(Variants.Alone) => (1, old + size - 1),
                _ => (size, old),
            };
        }

        return new History(drawn);
    }

    /// <exception cref="FormatException">It is no history.</exception>
    public static History Parse(string text)
    {
        Step[] read = [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Step.Parse)];
        return Array.FindLastIndex(read, static step => step.Kind == StepKind.Found) == 0
            ? new History(read)
            : throw new FormatException($"expected a step such as found:3 at the beginning only, found '{text}'");
    }

    public override string ToString() => string.Join(' ', steps);

    private static int WeightOf(StepKind kind, int size, int old, bool hasLearner) => kind switch
    {
        StepKind.Grow when size < 3 => 14,
        StepKind.Grow when size < MembersMax => 3,
        StepKind.Return when old > 0 && size < MembersMax => 14,
        StepKind.Promote when hasLearner => 2,
        StepKind.Empty when size >= 3 => 7,
        StepKind.SetBack when size >= 3 => 4,
        StepKind.Unmount when size >= 3 => 2,
        StepKind.Shrink or StepKind.Force when size > 1 => 2,
        StepKind.Restore => Math.Min(size + 1, 4),
        StepKind.Move or StepKind.Flags or StepKind.Image => 2,
        StepKind.Drill => 4,
        StepKind.Refound when size >= 3 => 2,
        StepKind.Restart or StepKind.Backup => 1,
        _ => 0,
    };

    private static Variants DrawVariants(StepKind kind, Random random) => Step.ChoicesOf(kind)
        .Aggregate(Variants.None, (all, group) => all | group.ElementAtOrDefault(random.Next(group.Length + 2)));
}
