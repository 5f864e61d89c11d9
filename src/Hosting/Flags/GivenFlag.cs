namespace Keelson.Hosting.Flags;

/// <summary>A flag with its value. It keeps its spelling, so that a unit shows what the user has typed.</summary>
/// <param name="Words">The flag, and the words up to the next flag.</param>
internal sealed record GivenFlag(string[] Words)
{
    /// <remarks>An empty value gets its own word, since the parser would give "--name=" the next word.</remarks>
    public GivenFlag(string name, string value)
        : this(value.Length == 0 ? [name, ""] : [$"{name}={value}"])
    {
    }

    public string Name => NameOf(Words[0]);

    /// <summary>Null for a switch that stands alone.</summary>
    public string? Value => HasAttachedValue ? Words[0][(Name.Length + 1)..] : Words.ElementAtOrDefault(1);

    /// <summary>Whether these words are no flag, but the arguments before the first flag.</summary>
    public bool IsArgument => !Words[0].StartsWith('-');

    private bool HasAttachedValue => Name.Length < Words[0].Length;

    /// <param name="word">NAME, NAME=VALUE or NAME:VALUE.</param>
    public static string NameOf(string word) => word.Split(['=', ':'], 2)[0];

    /// <summary>Replaces the value of a flag that has a value.</summary>
    public GivenFlag WithValue(string value) => HasAttachedValue
        ? new([Words[0][..(Name.Length + 1)] + value, .. Words[1..]])
        : new([Name, value, .. Words[2..]]);

    /// <summary>The flag as NAME=VALUE, if that means the same.</summary>
    public GivenFlag InOneWord() => !HasAttachedValue && Words is [var name, var value] ? new(name, value) : this;
}
