using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using Keelson.Base.Codec;

namespace Keelson.Cluster;

/// <summary>
/// Numbered instances of a program, such as the pods of a StatefulSet, which all have the same configuration. They form
/// a cluster once all of them run, admit further ones, and replace one that has lost its directory.
/// </summary>
/// <param name="Address">
/// Where the replicas reach each other, with <c>{n}</c> for their ordinal from 0: <c>http://web-{n}.web:2380</c>.
/// </param>
/// <param name="Count">
/// How many replicas are wanted. One with an ordinal beyond them leaves the cluster when it is stopped.
/// </param>
public sealed record ClusterReplicas(string Address, int Count)
{
    internal const int CountMax = 9;

    private const string Placeholder = "{n}";

    /// <summary>
    /// Which replica this program is; null for the one whose address has this machine's host name or IP address.
    /// </summary>
    public int? Ordinal { get; init; }

    /// <summary>How long a replica beyond <see cref="Count"/> may be away before the others remove it.</summary>
    public TimeSpan RemovalDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The clock that measures the <see cref="RemovalDelay"/>.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    internal IEnumerable<Uri> SurplusAddresses => Enumerable.Range(Count, CountMax - Count).Select(AddressOf);

    internal static string NameOf(int ordinal) => string.Create(CultureInfo.InvariantCulture, $"replica-{ordinal}");

    internal Uri AddressOf(int ordinal) => new(TextOf(ordinal));

    internal bool IsSurplus(Uri address) => SurplusAddresses.Contains(address);

    /// <exception cref="ArgumentException">A value is invalid, or this machine is not exactly one replica.</exception>
    internal int FindOrdinal()
    {
        if (!Address.Contains(Placeholder, StringComparison.Ordinal)
            || !Uri.TryCreate(TextOf(CountMax - 1), UriKind.Absolute, out Uri? last)
            || last is not { Scheme: "http" or "https", PathAndQuery: "/" })
        {
            throw new ArgumentException($"expected an address such as http://web-{{n}}.web:2380, found \"{Address}\"");
        }

        if (Count is < 1 or > CountMax || Ordinal is < 0 or >= CountMax)
        {
            throw new ArgumentException(
                $"expected 1 to {CountMax} replicas and an ordinal below {CountMax}, found {this}");
        }

        int[] own = Ordinal is { } given ? [given] : [.. Enumerable.Range(0, CountMax).Where(IsThisMachine)];
        return own is [var ordinal] ? ordinal : throw new ArgumentException(
            $"expected this machine ({Dns.GetHostName()}) to be one of {Address}, found it to be {own.Length} of "
            + $"them: set {nameof(Ordinal)}");
    }

    private string TextOf(int ordinal) =>
        Address.Replace(Placeholder, ordinal.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);

    private bool IsThisMachine(int ordinal)
    {
        string host = AddressOf(ordinal).IdnHost;
        if (!IPText.TryParse(host, out IPAddress? address))
        {
            return host.Split('.')[0].Equals(Dns.GetHostName().Split('.')[0], StringComparison.OrdinalIgnoreCase);
        }

        return NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(static link => link.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(address));
    }
}
