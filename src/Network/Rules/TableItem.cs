namespace Keelson.Network.Rules;

/// <summary>Something in a table of nftables. Two items with one <see cref="Id"/> cannot both be there.</summary>
internal abstract record TableItem
{
    public abstract (string Place, string Name) Id { get; }
}
