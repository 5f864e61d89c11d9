using System.Text;

namespace Keelson.Network.Rules;

/// <summary>Commands for <c>nft -f</c>, which the kernel carries out as one transaction.</summary>
internal sealed class NftScript(IPFamily family)
{
    public const string Table = "keelson";

    private readonly StringBuilder _text = new();

    /// <summary>Adds the table first, so that deleting it succeeds even if it did not exist.</summary>
    public NftScript DeleteTable() => Command("add table").Command("delete table");

    /// <summary>Makes the table if it is not there.</summary>
    public NftScript EmptyChains() => Command("add table").Command("flush table");

    /// <summary>
    /// Writes the shared chains, and declares what they may refer to. Does nothing if there are none.
    /// </summary>
    public NftScript Prepare(IReadOnlyList<TableItem> items)
    {
        Chain[] shared = [.. items.OfType<Chain>().Where(static chain => chain.IsShared)];
        if (shared.Length == 0)
        {
            return this;
        }

        Command("add table");
        foreach (NamedSet set in items.OfType<NamedSet>())
        {
            Declare(set);
        }

        foreach (Chain chain in items.OfType<Chain>().Where(static chain => chain is { IsShared: false, Hook: "" }))
        {
            Command("add chain", chain.Name);
        }

        return Write(shared);
    }

    /// <summary>Overwrites existing items of the same names, except elements.</summary>
    public NftScript Add(IReadOnlyList<TableItem> items)
    {
        foreach (NamedSet set in items.OfType<NamedSet>())
        {
            Declare(set);
            Reset(set);
        }

        Write([.. items.OfType<Chain>()]);
        return Change(
            "add",
            items.OfType<Element>(),
            static element => element.Value.Length > 0 ? $"{element.Key} : {element.Value}" : element.Key);
    }

    /// <summary>
    /// Deletes elements, and flushes base chains. The rest is removed later: <see cref="TableListing"/>.
    /// </summary>
    public NftScript Disable(IReadOnlyList<TableItem> items)
    {
        foreach (Chain chain in items.OfType<Chain>().Where(static chain => chain.Hook.Length > 0))
        {
            Command("flush chain", chain.Name);
        }

        return Change("delete", items.OfType<Element>(), static element => element.Key);
    }

    /// <summary>Removes chains and sets, which may name each other.</summary>
    public NftScript Remove(IReadOnlyList<(string Keyword, string Name)> unused)
    {
        foreach ((string keyword, string name) in unused.Where(static entry => entry.Keyword == Chain.Keyword))
        {
            Command($"flush {keyword}", name);
        }

        foreach ((string keyword, string name) in unused.OrderBy(static entry => entry.Keyword == Chain.Keyword))
        {
            Command($"delete {keyword}", name);
        }

        return this;
    }

    public override string ToString() => _text.ToString();

    private NftScript Write(Chain[] chains)
    {
        // A rule can only name a chain that is there.
        foreach (Chain chain in chains)
        {
            Command("add chain", chain.Hook.Length > 0 ? $"{chain.Name} {{ {chain.Hook}; }}" : chain.Name);
            Command("flush chain", chain.Name);
        }

        foreach (string rule in chains.SelectMany(static chain => chain.Lines.Select(line => $"{chain.Name} {line}")))
        {
            Command("add rule", rule);
        }

        return this;
    }

    private void Declare(NamedSet set)
    {
        string flags = set.Ranges is not null ? " flags interval;"
            : set.TimeoutSeconds > 0 ? $" flags dynamic,timeout; timeout {set.TimeoutSeconds}s;"
            : "";
        Command($"add {set.Keyword}", $"{set.Name} {{ type {set.Type};{flags} }}");
    }

    private void Reset(NamedSet set)
    {
        if (set.TimeoutSeconds == 0)
        {
            Command($"flush {set.Keyword}", set.Name);
        }

        if (set.Ranges is { Length: > 0 })
        {
            Command("add element", $"{set.Name} {{ {set.Ranges} }}");
        }
    }

    private NftScript Change(string verb, IEnumerable<Element> elements, Func<Element, string> textOf)
    {
        foreach (IGrouping<string, Element> set in elements.GroupBy(static element => element.Set))
        {
            Command($"{verb} element", $"{set.Key} {{ {string.Join(", ", set.Select(textOf))} }}");
        }

        return this;
    }

    private NftScript Command(string verb, string rest = "")
    {
        _text.Append(CultureInfo.InvariantCulture, $"{verb} {family.Keyword} {Table} {rest}\n");
        return this;
    }
}
