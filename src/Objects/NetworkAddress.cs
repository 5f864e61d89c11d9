using System.Runtime.CompilerServices;

namespace Keelson.Objects;

/// <summary>
/// An IP address, parsed as in Kubernetes: leading zeros are allowed in IPv4 (k8s.io/utils, net/parse.go).
/// </summary>
/// <param name="Value">IPv4 addresses use the lowest 32 bits.</param>
/// <param name="IsVersion6">False for an IPv4 address in IPv6 notation.</param>
internal readonly record struct NetworkAddress(UInt128 Value, bool IsVersion6)
{
    private const int GroupBits = 16;
    private const int GroupCount = 8;

    /// <summary>The prefix of IPv4-mapped IPv6 addresses.</summary>
    private const uint Mapped = 0xffff;

    public int Bits => IsVersion6 ? 128 : 32;

    public bool IsUnspecified => Value == 0;

    public bool IsLoopback => IsVersion6 ? Value == 1 : Value >> 24 == 127;

    public bool IsLinkLocal => IsVersion6 ? Value >> 118 == 0xfe80 >> 6 : Value >> 16 == 0xa9fe;

    public bool IsLinkLocalMulticast => IsVersion6 ? (Value >> 112 & 0xff0f) == 0xff02 : Value >> 8 == 0xe00000;

    /// <summary>The one form that newer fields accept. A text that is no address stays as it is.</summary>
    public static string Canonicalize(string text)
    {
        // Controllers ask for each pod at each sync, so the usual case allocates nothing.
        return (text.Contains(':') || HasLeadingZeros(text)) && TryParse(text, out NetworkAddress own)
            ? own.ToString()
            : text;
    }

    /// <summary>In the decimal numbers of an address or a network, which some programs then read as octal.</summary>
    internal static bool HasLeadingZeros(ReadOnlySpan<char> text)
    {
        // The groups of an IPv6 address are not decimal.
        text = text[(text.LastIndexOf(':') + 1)..];
        if (!text.Contains('.'))
        {
            text = text.Contains('/') ? text[text.IndexOf('/')..] : [];
        }

        foreach (Range part in text.SplitAny('.', '/'))
        {
            if (text[part] is ['0', _, ..])
            {
                return true;
            }
        }

        return false;
    }

    public static bool TryParse(ReadOnlySpan<char> text, out NetworkAddress address)
    {
        if (!text.Contains(':'))
        {
            bool isAddress = TryParse4(text, out uint value);
            address = new NetworkAddress(value, false);
            return isAddress;
        }

        address = default;
        if (!TryParse6(text, out UInt128 bits))
        {
            return false;
        }

        bool isMapped = bits >> 32 == Mapped;
        address = new NetworkAddress(isMapped ? bits & uint.MaxValue : bits, !isMapped);
        return true;
    }

    /// <summary>The canonical form (RFC 5952, section 4).</summary>
    public override string ToString()
    {
        if (!IsVersion6)
        {
            uint bits = (uint)Value;
            return string.Create(
                CultureInfo.InvariantCulture, $"{bits >> 24}.{bits >> 16 & 0xff}.{bits >> 8 & 0xff}.{bits & 0xff}");
        }

        (int start, int length) = LongestGap();
        return length < 2
            ? JoinGroups(0, GroupCount)
            : $"{JoinGroups(0, start)}::{JoinGroups(start + length, GroupCount)}";
    }

    private ushort GroupAt(int index) => (ushort)(Value >> (GroupCount - 1 - index) * GroupBits & ushort.MaxValue);

    private string JoinGroups(int start, int end)
    {
        var text = new DefaultInterpolatedStringHandler(0, 0, CultureInfo.InvariantCulture, stackalloc char[40]);
        for (int index = start; index < end; index++)
        {
            text.AppendLiteral(index > start ? ":" : "");
            text.AppendFormatted(GroupAt(index), "x");
        }

        return text.ToStringAndClear();
    }

    /// <summary>The first of the longest runs of zeros, which is written as two colons.</summary>
    private (int Start, int Length) LongestGap()
    {
        (int Start, int Length) best = default;
        for (int index = 0, length = 0; index < GroupCount; index++)
        {
            length = GroupAt(index) == 0 ? length + 1 : 0;
            if (length > best.Length)
            {
                best = (index + 1 - length, length);
            }
        }

        return best;
    }

    private static bool TryParse4(ReadOnlySpan<char> text, out uint value)
    {
        value = 0;
        int count = 0;
        foreach (Range part in text.Split('.'))
        {
            if (!byte.TryParse(text[part], NumberStyles.None, CultureInfo.InvariantCulture, out byte number))
            {
                return false;
            }

            value = unchecked(value << 8 | number);
            count++;
        }

        return count == 4;
    }

    private static bool TryParse6(ReadOnlySpan<char> text, out UInt128 value)
    {
        value = 0;
        int gap = text.IndexOf("::");
        if (gap < 0)
        {
            return TryReadGroups(text, out value, out int all) && all == GroupCount;
        }

        if (text[..gap].Contains('.')
            || !TryReadGroups(text[..gap], out UInt128 high, out int before)
            || !TryReadGroups(text[(gap + 2)..], out UInt128 low, out int after)
            || before + after >= GroupCount)
        {
            return false;
        }

        value = before == 0 ? low : high << (GroupCount - before) * GroupBits | low;
        return true;
    }

    /// <summary>The last two groups can be written as an IPv4 address.</summary>
    private static bool TryReadGroups(ReadOnlySpan<char> text, out UInt128 value, out int count)
    {
        value = 0;
        count = 0;
        if (text.IsEmpty)
        {
            return true;
        }

        foreach (Range part in text.Split(':'))
        {
            ReadOnlySpan<char> group = text[part];
            bool isLast = part.End.GetOffset(text.Length) == text.Length;
            if (isLast && group.Contains('.') && TryParse4(group, out uint address))
            {
                value = value << 32 | address;
                count += 2;
            }
            else if (group.Length <= 4
                && ushort.TryParse(
                    group, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort bits))
            {
                value = value << GroupBits | bits;
                count++;
            }
            else
            {
                return false;
            }
        }

        return count <= GroupCount;
    }
}
