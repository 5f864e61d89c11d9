using Keelson.Cluster;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Accounts and a ledger, which each transfer changes in one transaction.</summary>
internal sealed class Bank
{
    public const int AccountCount = 8;
    public const int Opening = 100;

    private const int Tellers = 2;
    private const int AuditEvery = 5;

    private readonly IKeelsonStore _store;

    public Bank(IKeelsonStore store)
    {
        _store = store;
        Accounts = store.GetCollection<Account>("accounts/");
        Ledger = store.GetCollection<Transfer>("ledger/");
        ByBalance = Accounts.AddIndex("balance", static account => account.Balance);
        ByPayer = Ledger.AddIndex("payer", static transfer => (transfer.From, transfer.Serial), isUnique: true);
    }

    public StoreCollection<Account> Accounts { get; }

    public StoreCollection<Transfer> Ledger { get; }

    public StoreIndex<Account, int> ByBalance { get; }

    public StoreIndex<Transfer, (int From, int Serial)> ByPayer { get; }

    /// <summary>
    /// What a replica in another process does until it is killed. It prints "begun" and a transfer's id, then "done" or
    /// "refused" and that id, and now and then "total" and the sum of all balances.
    /// </summary>
    public static async Task ServeAsync(string connectionString, int seed)
    {
        await using KeelsonConnection connection = await KeelsonConnection.OpenAsync(connectionString);
        var bank = new Bank(connection.Store);
        await bank.RepeatAsync(bank.OpenAsync);
        await await Task.WhenAny(
            Enumerable.Range(0, Tellers).Select(teller => bank.TellAsync((seed * Tellers) + teller)));
    }

    private async Task TellAsync(int seed)
    {
        var random = new Random(seed);
        for (int count = 0; ; count++)
        {
            (string id, int from) = ($"{seed}-{count}", random.Next(AccountCount));
            var order = new Transfer(from, (from + random.Next(1, AccountCount)) % AccountCount, random.Next(1, 60));
            await Console.Out.WriteLineAsync($"begun {id}");
            bool isDone = await RepeatAsync(tx => TransferAsync(tx, id, order));
            await Console.Out.WriteLineAsync($"{(isDone ? "done" : "refused")} {id}");
            if (count % AuditEvery == 0)
            {
                int total =
                    await RepeatAsync(async tx => (await tx.ListAsync(ByBalance)).Sum(each => each.Value.Balance));
                await Console.Out.WriteLineAsync($"total {total}");
            }
        }
    }

    private async Task<bool> OpenAsync(CollectionTransaction tx)
    {
        bool isNew = await tx.CountAsync(Accounts.ByKey) == 0;
        for (int account = 0; isNew && account < AccountCount; account++)
        {
            tx.Create(Accounts, $"{account}", new Account(Opening, Payments: 0));
        }

        return isNew;
    }

    private async Task<bool> TransferAsync(CollectionTransaction tx, string id, Transfer order)
    {
        // A commit that timed out may have taken place.
        if (await tx.GetAsync(Ledger, id) is not null)
        {
            return true;
        }

        Account from = (await tx.GetAsync(Accounts, $"{order.From}"))!;
        Account to = (await tx.GetAsync(Accounts, $"{order.To}"))!;
        if (from.Balance < order.Amount)
        {
            return false;
        }

        tx.Put(Accounts, $"{order.From}", new Account(from.Balance - order.Amount, from.Payments + 1));
        tx.Put(Accounts, $"{order.To}", to with { Balance = to.Balance + order.Amount });
        tx.Create(Ledger, id, order with { Serial = from.Payments });
        return true;
    }

    private async Task<T> RepeatAsync<T>(Func<CollectionTransaction, Task<T>> work)
    {
        while (true)
        {
            try
            {
                return await _store.TransactAsync(work);
            }
            catch (StoreException failure) when (failure.IsTransient)
            {
                // The leader was killed, or the majority.
            }
        }
    }

    internal sealed record Account(int Balance, int Payments);

    /// <param name="Serial">How many payments its payer had made before.</param>
    internal sealed record Transfer(int From, int To, int Amount, int Serial = 0);
}
