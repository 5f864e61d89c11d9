namespace Keelson.Store;

/// <summary>What <c>keelson keys</c> may do in a running program: see <see cref="StoreOptions.LocalAccess"/>.</summary>
public enum LocalAccessMode
{
    /// <summary>Nothing. The tool can open the directory only while it is closed.</summary>
    None = 0,

    /// <summary>Get, list, watch and export keys.</summary>
    Read,

    /// <summary>Also import keys.</summary>
    ReadWrite,
}
