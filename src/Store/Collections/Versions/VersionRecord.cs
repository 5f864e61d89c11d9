using System.Collections.Immutable;
using Keelson.Base.Identity;

namespace Keelson.Store.Collections.Versions;

/// <summary>
/// Which versions a collection's items have (docs/formats/index.md), and so which programs may use it. Pure.
/// </summary>
/// <param name="Earliest">No item may be written in a version before this one.</param>
/// <param name="Latest">The highest version with which a program has used the collection.</param>
/// <param name="Members">The <see cref="MemberNames"/> of all types that were used with that version.</param>
internal sealed record VersionRecord(int Earliest, int Latest, ImmutableSortedSet<string> Members)
{
    /// <summary>That of a collection in which no program has used a version. It is not stored.</summary>
    public static VersionRecord First { get; } = new(1, 1, []);

    /// <summary>The last change of its key when it was read; 0 if that did not exist.</summary>
    public Revision Modified { get; private init; }

    /// <exception cref="InvalidDataException">The value is no such record.</exception>
    public static VersionRecord Read(KeyValue? stored)
    {
        if (stored is null)
        {
            return First;
        }

        return stored.Value.ToString().Split('\n') is [var head, .. var members]
            && head.Split(' ') is [var from, var to]
            && int.TryParse(from, NumberStyles.None, CultureInfo.InvariantCulture, out int earliest)
            && int.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out int latest)
            ? new VersionRecord(earliest, latest, SetOf(members)) { Modified = stored.ModRevision }
            : throw new InvalidDataException(
                $"expected the versions of a collection in {stored.Key}, found another value: delete that key");
    }

    public static ImmutableSortedSet<string> SetOf(IEnumerable<string> members) =>
        members.Select(static name => name.Replace('\n', ' ')).ToImmutableSortedSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// A program that declares an earlier version may be an earlier instance, or it may have the latest type and lack
    /// the calls of <c>Version</c>. A projection of the latest type lacks members, and a successor of it has more. Only
    /// a type that differs in both ways, as after a renaming, counts as an earlier instance.
    /// </summary>
    public bool Admits(int version, ImmutableSortedSet<string> members) =>
        version >= Latest || (version >= Earliest && !IsWithin(members, Members) && !IsWithin(Members, members));

    /// <summary>The record once a type has been used with a version; this one if that changes nothing.</summary>
    public VersionRecord With(int version, ImmutableSortedSet<string> members)
    {
        if (version < Latest || (version == Latest && IsWithin(members, Members)))
        {
            return this;
        }

        return this with { Latest = version, Members = version == Latest ? Members.Union(members) : members };
    }

    /// <summary>The record that shuts earlier versions out; this one if it does so already.</summary>
    public VersionRecord From(int version) => version > Earliest ? this with { Earliest = version } : this;

    public Bytes Encode() =>
        string.Join('\n', Members.Prepend(string.Create(CultureInfo.InvariantCulture, $"{Earliest} {Latest}")));

    /// <summary>Unlike <c>IsSubsetOf</c>, it copies neither set.</summary>
    private static bool IsWithin(ImmutableSortedSet<string> some, ImmutableSortedSet<string> all) =>
        all.IsSupersetOf(some);
}
