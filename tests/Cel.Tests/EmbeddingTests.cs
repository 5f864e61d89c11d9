namespace Keelson.Cel.Tests;

/// <summary>Goal: what a server does around an evaluation works: compiling, bindings, budgets, questions.</summary>
public sealed class EmbeddingTests
{
    private static readonly CelEnvironment WithAuthorizer = CelEnvironment.ForNew
        .With("authorizer", CelAuthorizer.AuthorizerType)
        .With("authorizer.requestResource", CelAuthorizer.ResourceCheckType);

    [Test]
    public void Object_WithFields_IsCheckedAndRead()
    {
        CelEnvironment environment = CelEnvironment.ForNew.With(
            "request", CelType.Object("Request", new Dictionary<string, CelType> { ["name"] = CelType.String }));
        CelProgram program = Sample.Compile("request.name + '!'", environment);
        CelBindings bindings = new CelBindings()
            .Set("request", () => CelDocument.Wrap(Sample.Json("""{"name":"a"}""")));

        Assert.That(program.OutputType, Is.SameAs(CelType.String));
        Assert.That(Sample.Show(program.Evaluate(bindings, new CelBudget(10)).Value), Is.EqualTo("'a!'"));
        Assert.That(
            environment.Compile("request.nam").Error,
            Is.EqualTo("ERROR: <input>:1:8: undefined field 'nam'\n | request.nam\n | .......^"));
    }

    [Test]
    public void ListExtension_InANewExpression_IsUnknown()
    {
        Assert.That(
            CelEnvironment.ForNew.Compile("[2, 1].sort()").Error, Does.Contain("undeclared reference to 'sort'"));
        Assert.That(CelEnvironment.ForStored.Compile("[2, 1].sort()").Errors, Is.Empty);
    }

    [Test]
    public void Variables_ReadTwiceOrNever_AreChargedOnceOrNot()
    {
        var programs = new Dictionary<string, CelProgram>
        {
            ["used"] = Sample.Compile("i + 1"),
            ["unused"] = Sample.Compile("i * i * i"),
            ["broken"] = Sample.Compile("i / 0"),
        };
        CelEnvironment environment = Sample.Environment.With(
            "variables", CelType.Object(CelVariables.TypeName, name => programs.GetValueOrDefault(name)?.OutputType));
        var budget = new CelBudget(100);
        CelBindings bindings = Sample.Bindings();
        bindings.Set("variables", new CelVariables(programs, bindings, budget));

        CelResult result = Sample.Compile("variables.used * variables.used", environment).Evaluate(bindings, budget);

        Assert.That((Sample.Show(result.Value), result.Cost, budget.CostLeft), Is.EqualTo(("64", 5, 93)));
        Assert.That(
            Sample.Compile("variables.broken", environment).Evaluate(bindings, budget).Error,
            Is.EqualTo("composited variable \"broken\" fails to evaluate: division by zero"));
    }

    [Test]
    public void Authorizer_WithoutAnswers_AsksUntilItHasThem()
    {
        Dictionary<AuthorizationQuery, CelDecision> responses = [];
        CelAuthorizer authorizer = CelAuthorizer.Of(responses.GetValueOrDefault);
        CelBindings bindings = new CelBindings().Set("authorizer", authorizer)
            .Set("authorizer.requestResource", authorizer.ForResource(new AuthorizationQuery { Resource = "pods" }));
        var budget = new CelBudget(CelBudget.ForRules);
        var programs = new Dictionary<string, CelProgram>
        {
            ["may"] =
                Sample.Compile("authorizer.serviceAccount('n', 'a').path('/x').check('get').allowed()", WithAuthorizer),
        };
        bindings.Set("variables", new CelVariables(programs, bindings, budget));
        CelProgram program = Sample.Compile(
            "variables.may && authorizer.requestResource.name('p').check('delete').reason() == 'why'",
            WithAuthorizer.With("variables", CelType.Dyn));

        CelResult result;
        while ((result = program.Evaluate(bindings, budget)).Query is { } query)
        {
            responses.Add(query, new CelDecision(isAllowed: true, "why"));
        }

        Assert.That(result.IsTrue);
        Assert.That(CelBudget.ForRules - budget.CostLeft, Is.InRange(700_000, 700_020));
        Assert.That(responses.Keys, Is.EqualTo(new AuthorizationQuery[]
        {
            new() { ServiceAccount = ("n", "a"), Path = "/x", Verb = "get" },
            new() { Resource = "pods", Name = "p", Verb = "delete" },
        }));
    }

    [Test]
    public void Budget_Overdrawn_SaysSo()
    {
        var budget = new CelBudget(3);
        Sample.Compile("i + i").Evaluate(Sample.Bindings(), budget);
        Assert.That(budget.IsExceeded, Is.False);
        Sample.Compile("i").Evaluate(Sample.Bindings(), budget);
        Assert.That(budget.IsExceeded);
    }
}
