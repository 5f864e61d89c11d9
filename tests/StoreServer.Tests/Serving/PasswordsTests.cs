using Google.Protobuf;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Hashing takes long on purpose, which must not be a way to keep the server busy.</summary>
internal sealed class PasswordsTests
{
    private const int Logins = 2_000;

    private static readonly ByteString Secret = ByteString.CopyFromUtf8("secret");

    [Test]
    public async Task Logins_ByThousandsAtOnce_WaitOrAreRefused()
    {
        using var started = new ManualResetEventSlim();
        var passwords = new Passwords(cost: 4)
        {
            Matches = (password, hash) => started.Wait(TestWait.Limit) && password == hash,
        };
        Task<bool?>[] logins =
        [
            .. Enumerable.Range(0, Logins).Select(
                number => passwords.VerifyAsync("ann", number % 2 == 0 ? "secret" : "guess", Secret, default).AsTask()),
        ];
        started.Set();
        bool?[] results = await Task.WhenAll(logins);
        Assert.Multiple(() =>
        {
            Assert.That(results.Count(static result => result is null), Is.GreaterThan(Logins / 4), "refused");
            Assert.That(results.Where((_, number) => number % 2 == 0), Has.None.False);
            Assert.That(results.Where((_, number) => number % 2 == 1), Has.None.True);
        });
    }

    // Goal: guessing one user's password, or those of users who do not exist, keeps nobody else out.
    [Test]
    public async Task Login_WhileOthersAreGuessed_IsSoonItsTurn()
    {
        using var allowedGuesses = new SemaphoreSlim(0);
        var passwords = new Passwords(cost: 4)
        {
            Matches = (password, hash) => password == hash || !allowedGuesses.Wait(2 * TestWait.Limit),
        };
        Task<bool?>[] guesses =
        [
            .. Enumerable.Range(0, Logins).Select(number => passwords.VerifyAsync($"{number}", "guess", null, default))
                .Concat(Enumerable.Range(0, Logins).Select(_ => passwords.VerifyAsync("ann", "guess", Secret, default)))
                .Select(static guess => guess.AsTask()),
        ];
        Task<bool?> login = passwords.VerifyAsync("bob", "secret", Secret, default).AsTask();
        allowedGuesses.Release(Environment.ProcessorCount + 4);
        Assert.That(await login.WaitAsync(TestWait.Limit), Is.True);
        allowedGuesses.Release(2 * Logins);
        Assert.That(await Task.WhenAll(guesses), Has.None.True);
    }

    // Goal: the time of a response does not tell whether there is such a user.
    [Test]
    public async Task Login_OfNobody_ChecksAHashOfTheSameCost()
    {
        List<string> costs = [];
        var passwords = new Passwords(cost: 5) { Matches = NoteCost };
        await passwords.VerifyAsync("ann", "guess", await passwords.HashAsync("secret", default), default);
        Assert.That(await passwords.VerifyAsync("nobody", "guess", null, default), Is.False);
        Assert.That(costs, Is.EqualTo(["05", "05"]));

        bool NoteCost(string password, string hash)
        {
            costs.Add(hash.Split('$')[2]);
            return true;
        }
    }

    [TestCase("secret", ExpectedResult = true)]
    [TestCase("guess", ExpectedResult = false)]
    public async Task<bool?> Login_WithARealHash(string password)
    {
        var passwords = new Passwords(cost: 4);
        return await passwords.VerifyAsync("ann", password, await passwords.HashAsync("secret", default), default);
    }
}
