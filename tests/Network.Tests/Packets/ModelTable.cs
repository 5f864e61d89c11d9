using System.Text.RegularExpressions;
using Keelson.Network.Rules;

namespace Keelson.Network.Tests.Packets;

/// <summary>
/// A table as the kernel keeps it, changed by the very scripts that nft gets. It is as strict as nft.
/// </summary>
internal sealed partial class ModelTable
{
    private readonly Dictionary<string, string> _keywords = [];

    public Dictionary<string, List<string>> Chains { get; } = [];

    /// <summary>Keys with their values, which are empty in a set.</summary>
    public Dictionary<string, Dictionary<string, string>> Sets { get; } = [];

    /// <summary>Also demands that a packet which meets the change finds no element whose chain is empty.</summary>
    public void Apply(TableScripts scripts)
    {
        Apply(scripts.Preparation);
        HashSet<string> filled = [.. Chains.Where(static pair => pair.Value.Count > 0).Select(static pair => pair.Key)];
        Apply(scripts.Change);
        if (filled.Contains("prerouting"))
        {
            IEnumerable<string> targets = Sets.Values.SelectMany(static set => set.Values)
                .SelectMany(static value => Reference.Matches(value)).Select(static use => use.Groups[2].Value);
            Assert.That(targets.Except(filled), Is.Empty, "chains that came together with their elements");
        }
    }

    public void Apply(string script)
    {
        foreach (string line in script.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] words = line.Split(' ', 6);
            Apply($"{words[0]} {words[1]}", words[4], words.ElementAtOrDefault(5) ?? "");
        }

        IEnumerable<string> texts = Chains.Values.SelectMany(static rules => rules)
            .Concat(Sets.Values.SelectMany(static set => set.Values));
        foreach (Match use in texts.SelectMany(static text => Reference.Matches(text)))
        {
            string name = use.Groups[2].Value;
            Require(use.Groups[1].Value == "@" ? Sets.ContainsKey(name) : Chains.ContainsKey(name), $"no {name}");
        }
    }

    /// <summary>What <c>nft --terse list ruleset</c> prints, with a table of somebody else before and behind.</summary>
    public string List(string family) => string.Join('\n', (IEnumerable<string>)
    [
        $"table {family} before {{", "\tchain other {", "\t\tdrop", "\t}", "}",
        $"table {family} keelson {{",
        .. Sets.Keys.SelectMany(name => (string[])[$"\t{_keywords[name]} {name} {{", "\t\ttype any", "\t}", ""]),
        .. Chains.SelectMany(static chain => (string[])
            [$"\tchain {chain.Key} {{", .. chain.Value.Select(static rule => $"\t\t{rule}"), "\t}", ""]),
        "}",
        $"table {family} behind {{", "\tchain another {", "\t}", "}",
    ]);

    /// <summary>Everything, in an order that does not depend on how it came about.</summary>
    public IEnumerable<string> Dump() => Chains.Select(static pair => $"{pair.Key}: {string.Join("; ", pair.Value)}")
        .Concat(Sets.Select(static set => $"{set.Key}: {Join(set.Value)}"))
        .Order();

    [GeneratedRegex("(@|jump |goto )([a-z0-9-]+)")]
    private static partial Regex Reference { get; }

    private static string Join(Dictionary<string, string> set) =>
        string.Join(", ", set.Select(static pair => $"{pair}").Order());

    private static void Require(bool holds, string error)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"nft would refuse: {error}");
        }
    }

    private static IEnumerable<string[]> ElementsOf(string text) =>
        text.Trim('{', '}', ' ').Split(", ").Select(static item => item.Split(" : "));

    private void Apply(string command, string name, string rest)
    {
        switch (command)
        {
            case "add table":
                break;
            case "delete table":
                Chains.Clear();
                Sets.Clear();
                break;
            case "flush table":
                Chains.Values.ToList().ForEach(static rules => rules.Clear());
                break;
            case "add chain":
                Chains.TryAdd(name, []);
                break;
            case "flush chain":
                Chains[name].Clear();
                break;
            case "add rule":
                Chains[name].Add(rest);
                break;
            case "add set" or "add map":
                Sets.TryAdd(name, []);
                _keywords[name] = command[4..];
                break;
            case "flush set" or "flush map":
                Sets[name].Clear();
                break;
            case "add element" or "delete element":
                foreach (string[] element in ElementsOf(rest))
                {
                    Require(
                        command == "add element"
                            ? Sets[name].TryAdd(element[0], element.ElementAtOrDefault(1) ?? "")
                            : Sets[name].Remove(element[0]),
                        $"{command} {name} {element[0]}");
                }

                break;
            default:
                Require(command == "delete chain" ? Chains.Remove(name) : Sets.Remove(name), $"{command} {name}");
                break;
        }
    }
}
