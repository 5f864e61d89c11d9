namespace Keelson.Store;

/// <summary>Other writes have come in between at every attempt of a transaction. Nothing was changed.</summary>
public sealed class TransactionConflictException : InvalidOperationException
{
    internal TransactionConflictException(int attempts)
        : base($"other writes have changed what the transaction read, in each of its {attempts} attempts: nothing was "
            + "changed. Try again later, or use fewer items. Its callback must write only through the transaction")
    {
        Attempts = attempts;
    }

    /// <summary>How often its callback has run.</summary>
    public int Attempts { get; }
}
