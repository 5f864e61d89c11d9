using Keelson.ApiServer.Admission.Plugins;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Nodes;

/// <summary>Reads what a node is to say of itself, in the syntax of the kubelet's flags.</summary>
internal static class NodeRegistration
{
    private static readonly string[] Effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"];
    private static readonly string[] Reservable = ["cpu", "memory", "ephemeral-storage", "pid"];

    /// <exception cref="FormatException">The text is no label, or one that NodeRestriction would refuse.</exception>
    public static KeyValuePair<string, string> ParseLabel(string text)
    {
        (string key, string value) = text.Contains('=', StringComparison.Ordinal)
            ? ParsePair(text)
            : throw new FormatException("expected KEY=VALUE");
        return NodeMetadataRules.IsForbidden(key)
            ? throw new FormatException(
                "a node may not give itself this label: set it with `kubectl label`, or use another prefix, such as "
                + "node.kubernetes.io")
            : new(key, value);
    }

    /// <exception cref="FormatException">The text is no taint.</exception>
    public static Taint ParseTaint(string text)
    {
        if (text.Split(':') is not [var pair, var effect] || !Effects.Contains(effect))
        {
            throw new FormatException($"expected KEY=VALUE:EFFECT or KEY:EFFECT, with {string.Join(", ", Effects)}");
        }

        (string key, string value) = ParsePair(pair);
        return new Taint { Key = key, Value = value, Effect = effect };
    }

    /// <exception cref="FormatException">The text is no amount of a resource that can be reserved.</exception>
    public static KeyValuePair<string, Quantity> ParseReservation(string text) =>
        text.Split('=') is [var name, var amount] && Reservable.Contains(name)
        && Quantity.Parse(amount) is { MilliValue: >= 0 } quantity
            ? new(name, quantity)
            : throw new FormatException($"expected RESOURCE=AMOUNT, for {string.Join(", ", Reservable)}");

    private static (string Key, string Value) ParsePair(string text)
    {
        string[] parts = text.Split('=', 2);
        (string key, string value) = (parts[0], parts.ElementAtOrDefault(1) ?? "");
        return Names.FaultsOfQualifiedName(key).Concat(Names.FaultsOfLabelValue(value)).FirstOrDefault() is { } fault
            ? throw new FormatException(fault)
            : (key, value);
    }
}
