namespace Keelson.Chaos.Histories;

/// <summary>One step of a history, written like "restore:2:majority:token".</summary>
/// <param name="Number">
/// The size of a new cluster. Otherwise the position of a machine, from 1, which wraps around among those that there
/// are. So any step may follow any other, and a history stays valid when steps are left out.
/// </param>
internal sealed record Step(StepKind Kind, int Number, Variants Variants = Variants.None)
{
    public IEnumerable<Variants> EachVariant => Enum.GetValues<Variants>().Where(Has);

    /// <summary>A step has at most one variant of each group.</summary>
    public static Variants[][] ChoicesOf(StepKind kind) => kind switch
    {
        StepKind.Found or StepKind.Restart => [[Variants.Late]],
        StepKind.Grow => [[Variants.Learner, Variants.Arbiter], [Variants.Late]],
        StepKind.Shrink => [[Variants.Down]],
        StepKind.Flags => [[Variants.Existing], [Variants.Current]],
        StepKind.Empty => [[Variants.Late, Variants.First], [Variants.Majority]],
        StepKind.Unmount => [[Variants.Brief]],
        StepKind.SetBack => [[Variants.Majority, Variants.Unseen]],
        StepKind.Restore => [[Variants.Majority, Variants.Alone], [Variants.Token], [Variants.Twice], [Variants.Late]],
        StepKind.Return => [[Variants.Late, Variants.First]],
        StepKind.Exchange => [[Variants.Copy], [Variants.Token], [Variants.Outage]],
        StepKind.Drill => [[Variants.Alone], [Variants.Token], [Variants.Outage]],
        _ => [],
    };

    /// <exception cref="FormatException">It is no step.</exception>
    public static Step Parse(string text)
    {
        if (text.Split(':') is not [var name, var digits, .. var words]
            || !int.TryParse(digits, CultureInfo.InvariantCulture, out int number)
            || number is < 1 or > History.MembersMax)
        {
            throw new FormatException(
                $"expected a step such as empty:2:late, with a number up to {History.MembersMax}, found '{text}'");
        }

        StepKind kind = Choose(name, Enum.GetValues<StepKind>());
        Variants[] known = [.. ChoicesOf(kind).SelectMany(static group => group)];
        var step = new Step(kind, number, words.Aggregate(Variants.None, (all, word) => all | Choose(word, known)));
        return Array.Find(ChoicesOf(kind), group => group.Count(step.Has) > 1) is { } exclusive
            ? throw new FormatException($"expected only one of {List(exclusive)}, found '{text}'")
            : step;
    }

    public bool Has(Variants any) => (Variants & any) != 0;

    public override string ToString() => string.Join(':', [WordOf(Kind), $"{Number}", .. EachVariant.Select(WordOf)]);

    private static string WordOf<T>(T value) => $"{value}".ToLowerInvariant();

    private static string List<T>(T[] values) => $"[{string.Join(", ", values.Select(WordOf))}]";

    private static T Choose<T>(string word, T[] known) =>
        Array.FindIndex(known, each => WordOf(each) == word) is >= 0 and var found
            ? known[found]
            : throw new FormatException($"expected one of {List(known)}, found '{word}'");
}
