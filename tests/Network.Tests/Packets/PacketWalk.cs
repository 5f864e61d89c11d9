using System.Globalization;
using System.Text.RegularExpressions;

namespace Keelson.Network.Tests.Packets;

/// <summary>
/// Walks a packet through the hooks of a node, by the text of the rules. Words that it does not know fail.
/// </summary>
/// <param name="table">The rules; sets of clients are updated.</param>
/// <param name="own">The addresses of the node.</param>
/// <param name="random">For numgen.</param>
internal sealed partial class PacketWalk(ModelTable table, IReadOnlyCollection<IPAddress> own, Random random)
{
    private const string Field = "(?:ip6? [sd]addr|meta l4proto|th dport|meta priority)";
    private const string Key = $"({Field}(?: \\. {Field})*)";

    /// <summary>A rule ends without a verdict.</summary>
    private const string Miss = "continue";

    private Packet _packet = null!;
    private bool _isFromNode;
    private bool _isMarked;
    private int _priority;

    /// <summary>Chance has had a say in one of the walks.</summary>
    public bool HasDrawn { get; private set; }

    /// <returns>"drop", "reject", or where it arrives: "10.244.1.2:80", with " masqueraded" if it is.</returns>
    public string Send(Packet packet)
    {
        (_packet, _isFromNode, _isMarked) = (packet, own.Contains(packet.Source), false);
        string? verdict = Enter(_isFromNode ? "output" : "prerouting");
        bool staysHere = own.Contains(_packet.Address);
        if (verdict is not ("drop" or "reject") && (staysHere || !_isFromNode))
        {
            verdict = Enter(staysHere ? "input" : "forward");
        }

        if (verdict is not ("drop" or "reject") && (_isFromNode || !staysHere))
        {
            verdict = Enter("postrouting");
        }

        return verdict is "drop" or "reject" ? verdict
            : new IPEndPoint(_packet.Address, _packet.Port) + (verdict == "masquerade" ? " masqueraded" : "");
    }

    [GeneratedRegex($$"""
        ^(?:{{Key}} (vmap) @(\S+)|{{Key}} (!= )?(@?)(\S+))
        """)]
    private static partial Regex Comparison { get; }

    [GeneratedRegex($"^dnat (?:ip6? to {Key} map @(\\S+)|to (\\S+))$")]
    private static partial Regex Translation { get; }

    private static bool IsIn(string value, string wanted) =>
        wanted.Contains('/', StringComparison.Ordinal) ? IPNetwork.Parse(wanted).Contains(IPAddress.Parse(value))
        : wanted.Split('-') is [var first, var last] ? Number(value) >= Number(first) && Number(value) <= Number(last)
        : value == wanted;

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private int Draw(string count)
    {
        HasDrawn |= count != "1";
        return random.Next(Number(count));
    }

    private string? Enter(string hook) => table.Chains.ContainsKey(hook) ? Run(hook) : null;

    /// <summary>Null if the chain returns.</summary>
    private string? Run(string chain)
    {
        foreach (string rule in table.Chains[chain])
        {
            switch (Evaluate(rule).Split(' '))
            {
                case [Miss]:
                    break;
                case ["jump", var next] when Run(next) is { } verdict:
                    return verdict;
                case ["jump", _]:
                    break;
                case ["goto", var next]:
                    return Run(next);
                case [var verdict, ..]:
                    return verdict == "return" ? null : verdict;
            }
        }

        return null;
    }

    private string Evaluate(string rule)
    {
        string[] words = rule.Split(' ');
        string Then(bool holds, int count) => holds ? Evaluate(string.Join(' ', words[count..])) : Miss;
        switch (words)
        {
            case [""]:
            case ["ct", "state", "established,related", ..] or ["icmpv6", ..]:
                return Miss;
            case ["jump" or "goto" or "return" or "accept" or "drop" or "reject" or "masquerade", ..]:
                return rule;
            case ["dnat", ..]:
                return Translate(Translation.Match(rule).Groups);
            case ["iifname", "\"lo\"", ..]:
                return Then(_isFromNode, 2);
            case ["iifname", "\"keel*\"", ..]:
                return Then(!_isFromNode, 2);
            case ["oifname", "\"lo\"", ..]:
                return Then(own.Contains(_packet.Address), 2);
            case ["fib", "daddr", "type", "local", ..]:
                return Then(own.Contains(_packet.Address), 4);
            case ["fib", "saddr", "type", "!=", "local", ..]:
                return Then(!_isFromNode, 5);
            case ["meta", "mark", "&", var bit, "==", var same, ..] when bit == same:
                return Then(_isMarked, 6);
            case ["meta", "mark", "set", "meta", "mark", var operation and ("|" or "^"), ..]:
                _isMarked = operation == "|" || !_isMarked;
                return Then(true, 7);
            case ["meta", "priority", "set", "numgen", "random", "mod", var count, ..]:
                _priority = Draw(count);
                return Then(true, 7);
            case ["meta", "priority", "set", var value, ..]:
                _priority = Number(value);
                return Then(true, 4);
            case ["numgen", "random", "mod", var count, "==", "0", ..]:
                return Then(Draw(count) == 0, 6);
            case ["update", ['@', .. var set], "{", _, "saddr", "}", ..]:
                table.Sets[set][$"{_packet.Source}"] = "";
                return Then(true, 6);
            default:
                return Compare(rule);
        }
    }

    private string Compare(string rule)
    {
        Match match = Comparison.Match(rule);
        Assert.That(match.Success, $"unknown words: {rule}");
        GroupCollection parts = match.Groups;
        if (parts[2].Success)
        {
            return table.Sets[parts[3].Value].GetValueOrDefault(Read(parts[1].Value), Miss);
        }

        string value = Read(parts[4].Value);
        bool isIn = parts[6].Length == 0 ? IsIn(value, parts[7].Value)
            : table.Sets[parts[7].Value].Keys.Any(key => IsIn(value, key));
        return isIn != parts[5].Success ? Evaluate(rule[match.Length..].TrimStart()) : Miss;
    }

    private string Translate(GroupCollection parts)
    {
        string? LookUp() => table.Sets[parts[2].Value].GetValueOrDefault(Read(parts[1].Value));

        IPEndPoint? target = parts[3].Success ? IPEndPoint.Parse(parts[3].Value)
            : LookUp()?.Split(" . ") is [var address, var port] ? new IPEndPoint(IPAddress.Parse(address), Number(port))
            : null;
        if (target is null)
        {
            return Miss;
        }

        _packet = _packet with { Address = target.Address, Port = target.Port };
        return "accept";
    }

    private string Read(string key) => string.Join(" . ", key.Split(" . ").Select(field => field.Split(' ')[1] switch
    {
        "saddr" => $"{_packet.Source}",
        "daddr" => $"{_packet.Address}",
        "l4proto" => _packet.Protocol,
        "dport" => $"{_packet.Port}",
        _ => $"{_priority}",
    }));
}
