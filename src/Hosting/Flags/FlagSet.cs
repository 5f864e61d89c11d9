using System.Collections;
using System.Runtime.CompilerServices;

namespace Keelson.Hosting.Flags;

/// <summary>
/// Flags in their order. It converts from and to the words that command lines, units and a machine's files have.
/// </summary>
[CollectionBuilder(typeof(FlagSet), nameof(Create))]
internal sealed class FlagSet(GivenFlag[] flags) : IReadOnlyCollection<GivenFlag>
{
    public int Count => flags.Length;

    public static FlagSet Create(ReadOnlySpan<GivenFlag> flags) => new([.. flags]);

    /// <param name="prefix">What a flag begins with. The store's flags may have a single dash.</param>
    public static FlagSet Parse(IEnumerable<string> words, string prefix = "--")
    {
        List<List<string>> groups = [];
        foreach (string word in words)
        {
            if (word.StartsWith(prefix, StringComparison.Ordinal) || groups.Count == 0)
            {
                groups.Add([]);
            }

            groups[^1].Add(word);
        }

        return [.. groups.Select(static group => new GivenFlag([.. group]))];
    }

    /// <summary>The items of values that are lists with commas.</summary>
    public static string[] Split(IEnumerable<string>? lists) => string.Join(',', lists ?? [])
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public string[] ToWords() => [.. flags.SelectMany(static flag => flag.Words)];

    public bool Has(string name) => flags.Any(flag => flag.Name == name);

    /// <summary>The last value of a flag; null if it has none.</summary>
    public string? Find(string name) => FindAll(name).LastOrDefault();

    public string[] FindAll(string name) => [.. Named(name).Select(static flag => flag.Value).OfType<string>()];

    /// <summary>Unlike <see cref="FindAll"/>, it counts a switch that stands alone as "true".</summary>
    public IEnumerable<string> ValuesOf(string name) => Named(name).Select(static flag => flag.Value ?? "true");

    public bool IsOn(string name) => "true".Equals(ValuesOf(name).LastOrDefault(), StringComparison.OrdinalIgnoreCase);

    public FlagSet Named(params string[] names) => Where(flag => names.Contains(flag.Name));

    public FlagSet Where(Predicate<GivenFlag> keeps) => new(Array.FindAll(flags, keeps));

    /// <summary>Leaves out the flags whose names the other set has.</summary>
    public FlagSet Without(FlagSet other) => Where(flag => !other.Has(flag.Name));

    /// <summary>A flag replaces all defaults of its name: lists do not add up.</summary>
    public FlagSet WithDefaults(FlagSet defaults) => [.. defaults.Without(this), .. flags];

    public IEnumerator<GivenFlag> GetEnumerator() => flags.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
